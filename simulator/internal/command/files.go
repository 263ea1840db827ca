package command

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"os"
	"path/filepath"
	"runtime"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// files are what other programs read, in a folder that lives as long as the
// server. The names of those that were not written are "".
type files struct {
	folder                                       string // "" until something is written there
	authority                                    string // of the simulator itself
	databaseCA, databaseCertificate, databaseKey string
}

// temporaryDirectoryVariable returns the environment variable that os.TempDir reads first.
func temporaryDirectoryVariable() string {
	if runtime.GOOS == "windows" {
		return "TMP"
	}
	return "TMPDIR"
}

// write puts a file into the folder and its name where it belongs.
func (f *files) write(name *string, file string, content []byte, mode os.FileMode) error {
	if f.folder == "" {
		// A container that holds nothing but the server has no folder for temporary files.
		err := os.MkdirAll(os.TempDir(), 0o1777)
		if err == nil {
			f.folder, err = os.MkdirTemp("", "privatelinksim-")
		}
		if err != nil {
			return fmt.Errorf("cannot create %s: %w; set %s to a writable directory", file, err, temporaryDirectoryVariable())
		}
	}
	*name = filepath.Join(f.folder, file)
	return os.WriteFile(*name, content, mode)
}

// writeAuthority writes the certificate into the folder, or to a path of the user's own, where it
// stays.
func (f *files) writeAuthority(a *simulator.Authority, path string) (err error) {
	if path == "" {
		return f.write(&f.authority, "ca.pem", a.PEM(), 0o644)
	}
	if f.authority, err = filepath.Abs(path); err == nil {
		err = os.WriteFile(f.authority, a.PEM(), 0o644)
	}
	if err != nil {
		return fmt.Errorf("cannot write the -ca file: %w", err)
	}
	return nil
}

// shareAuthority adds the read permissions of the -env file to the CA certificate, regardless of the umask.
// Users who load the variables need the certificate too.
func (f *files) shareAuthority(envMode os.FileMode) {
	if info, err := os.Stat(f.authority); err == nil && info.Mode().IsRegular() {
		_ = os.Chmod(f.authority, info.Mode()|envMode&0o044) // fails if another user owns the file
	}
}

// writeDatabase writes what a database server of the user's own needs to pass for
// that of the cluster, and its clients to believe it.
func (f *files) writeDatabase(w *world) error {
	current := w.current.Load()
	names := []string{"localhost", "127.0.0.1", "::1"}
	for _, cluster := range current.sim.Snapshot().Clusters {
		for _, group := range cluster.NodeGroups {
			if group.ServiceDNSName != "" {
				names = append(names, "*."+group.ServiceDNSName)
			}
		}
	}
	certificate, err := w.authority.Issue(names...)
	if err != nil {
		return err
	}
	key, err := x509.MarshalPKCS8PrivateKey(certificate.PrivateKey)
	if err != nil {
		return err
	}
	if f.databaseCA = f.authority; f.databaseCA == "" {
		if err := f.write(&f.databaseCA, "ca.pem", w.authority.PEM(), 0o644); err != nil {
			return err
		}
	}
	block := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.Certificate[0]})
	if err := f.write(&f.databaseCertificate, "server-cert.pem", block, 0o644); err != nil {
		return err
	}
	return f.write(&f.databaseKey, "server-key.pem", pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}), 0o600)
}

func (f *files) remove() {
	if f.folder != "" {
		os.RemoveAll(f.folder)
	}
}
