// Package doccheck tests that the packages which users import are documented.
package doccheck

import (
	"go/ast"
	"go/doc"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"clusterkit/internal/expect"
)

// undocumented returns the exported names without a comment, or with one that does not begin with the name
// or has no full stop. The comment of a group of constants or variables may begin with any word.
func undocumented(source *ast.Package) (names []string) {
	check := func(name, start, comment string) {
		if !regexp.MustCompile(`(?s)^(An? )?` + start + `\s.*[.:]\n`).MatchString(comment) {
			names = append(names, name)
		}
	}
	checkAll := func(functions []*doc.Func, values []*doc.Value) {
		for _, function := range functions {
			check(strings.TrimSpace(function.Recv+" "+function.Name), function.Name, function.Doc)
		}
		for _, value := range values {
			check(value.Names[0], `[A-Z]\w*`, value.Doc)
		}
	}
	public := doc.New(source, source.Name, 0)
	check("package", "Package "+public.Name, public.Doc)
	checkAll(public.Funcs, append(public.Consts, public.Vars...))
	for _, one := range public.Types {
		check(one.Name, one.Name, one.Doc)
		checkAll(append(one.Funcs, one.Methods...), append(one.Consts, one.Vars...))
	}
	return names
}

func TestEveryExportedNameHasADocComment(t *testing.T) {
	isSource := func(file fs.FileInfo) bool { return !strings.HasSuffix(file.Name(), "_test.go") }
	checked := map[string]bool{}
	expect.NoError(t, filepath.WalkDir("../..", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() {
			return err
		}
		if entry.Name() == "internal" {
			return filepath.SkipDir
		}
		packages, err := parser.ParseDir(token.NewFileSet(), path, isSource, parser.ParseComments)
		delete(packages, "main")
		for name, source := range packages {
			checked[name] = true
			for _, missing := range undocumented(source) {
				t.Errorf("%s: %s needs a doc comment that begins with its name and is a sentence", name, missing)
			}
		}
		return err
	}))
	expect.Equal(t, checked["clusterkit"], true)
}

func TestFindsExportedNamesWithoutADocComment(t *testing.T) {
	const text = `// Package p is a sample.
package p
const C = 1
// F does nothing
func F() {}
// A T is documented.
type T struct{}
func (T) M() {}
func (T) private() {}`
	file := expect.Must(parser.ParseFile(token.NewFileSet(), "p.go", text, parser.ParseComments))
	source := &ast.Package{Name: "p", Files: map[string]*ast.File{"p.go": file}}
	expect.Equal(t, undocumented(source), []string{"F", "C", "T M"})
}
