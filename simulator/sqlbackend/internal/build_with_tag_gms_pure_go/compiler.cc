//go:build !gms_pure_go

// This file makes the package need a C++ compiler, as the engine's ICU binding does.
