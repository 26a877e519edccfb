package workbook

import (
	"archive/zip"
	"context"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"
)

// The places of the parts in the archive, as all known programs write them (ECMA-376 part 1).
const (
	workbookPath  = "xl/workbook.xml"
	relationsPath = "xl/_rels/workbook.xml.rels"
	textsPath     = "xl/sharedStrings.xml"
)

// parts are the XML documents in the archive of a workbook.
type parts struct{ archive *zip.Reader }

// sheetPart says where the cells of a sheet are.
type sheetPart struct{ name, path string }

// find returns nil if there is no such part.
func (p parts) find(name string) *zip.File {
	for _, part := range p.archive.File {
		if strings.EqualFold(strings.ReplaceAll(part.Name, `\`, "/"), name) {
			return part
		}
	}
	return nil
}

func (p parts) open(name string) (io.ReadCloser, error) {
	part := p.find(name)
	if part == nil {
		return nil, fmt.Errorf("it lacks %s", name)
	}
	return part.Open()
}

func (p parts) decode(name string, into any) error {
	content, err := p.open(name)
	if err != nil {
		return damaged(err)
	}
	defer func() { _ = content.Close() }() // only read
	err = xml.NewDecoder(content).Decode(into)
	if err != nil {
		return damaged(err)
	}
	return nil
}

// errEnough ends eachToken early, without an error.
var errEnough = errors.New("enough was read")

// eachToken calls fn for the tokens of a part. Unlike Excelize, it fails where the XML is broken.
func (p parts) eachToken(ctx context.Context, name string, fn func(xml.Token) error) error {
	content, err := p.open(name)
	if err != nil {
		return damaged(err)
	}
	defer func() { _ = content.Close() }() // only read
	decoder := xml.NewDecoder(content)
	for ctx.Err() == nil {
		token, err := decoder.Token()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return damaged(err)
		}
		err = fn(token)
		if errors.Is(err, errEnough) {
			return nil
		}
		if err != nil {
			return err
		}
	}
	return ctx.Err()
}

// sheets returns all of them, hidden ones too, in the order of their tabs.
func (p parts) sheets() ([]sheetPart, error) {
	if p.find(workbookPath) == nil {
		return nil, errors.New("the file is a ZIP archive or a spreadsheet of another format: save the sheet as .xlsx or CSV, or unpack the archive")
	}
	var book struct {
		Sheets []struct {
			Name     string `xml:"name,attr"`
			Relation string `xml:"id,attr"`
		} `xml:"sheets>sheet"`
	}
	err := p.decode(workbookPath, &book)
	if err != nil {
		return nil, err
	}
	paths, err := p.relations()
	if err != nil {
		return nil, err
	}
	var sheets []sheetPart
	for _, sheet := range book.Sheets {
		sheets = append(sheets, sheetPart{sheet.Name, paths[sheet.Relation]})
	}
	return sheets, nil
}

// relations returns the paths of the parts that the workbook refers to, by their ids.
func (p parts) relations() (map[string]string, error) {
	var list struct {
		Relations []struct {
			ID     string `xml:"Id,attr"`
			Target string `xml:"Target,attr"`
		} `xml:"Relationship"`
	}
	err := p.decode(relationsPath, &list)
	if err != nil {
		return nil, err
	}
	paths := map[string]string{}
	for _, relation := range list.Relations {
		target, isAbsolute := strings.CutPrefix(relation.Target, "/")
		if !isAbsolute {
			target = path.Join(path.Dir(workbookPath), target)
		}
		paths[relation.ID] = target
	}
	return paths, nil
}

// hasValues reports whether a sheet has more than empty cells with formats.
func (p parts) hasValues(ctx context.Context, sheetPath string) (bool, error) {
	isFilled := false
	err := p.eachToken(ctx, sheetPath, func(token xml.Token) error {
		start, isStart := token.(xml.StartElement)
		isFilled = isStart && (start.Name.Local == "v" || start.Name.Local == "is" || start.Name.Local == "f")
		if isFilled {
			return errEnough
		}
		return nil
	})
	return isFilled, err
}

// countTexts returns how many texts there are for cells to refer to by number.
func (p parts) countTexts(ctx context.Context) (int, error) {
	if p.find(textsPath) == nil {
		return 0, nil
	}
	count := 0
	err := p.eachToken(ctx, textsPath, func(token xml.Token) error {
		start, isStart := token.(xml.StartElement)
		if isStart && start.Name.Local == "si" {
			count++
		}
		return nil
	})
	return count, err
}

func attribute(element xml.StartElement, name string) string {
	for _, a := range element.Attr {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}
