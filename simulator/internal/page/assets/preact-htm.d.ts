// The types of the functions that the scripts import. The type checker cannot infer them from the minified library.

export function html(strings: TemplateStringsArray, ...values: unknown[]): any;
export function render(node: unknown, parent: Element | null): void;

export function useState<T>(initial: T | (() => T)): [T, (next: T | ((previous: T) => T)) => void];
export function useRef<T>(initial: T): { current: T };
export function useMemo<T>(compute: () => T, dependencies: readonly unknown[]): T;
export function useEffect(effect: () => unknown, dependencies?: readonly unknown[]): void;
export function useLayoutEffect(effect: () => unknown, dependencies?: readonly unknown[]): void;
