// Package layers has the tests of the structure of the module: what each package may import and export.
package layers
