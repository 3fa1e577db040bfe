using Mesh.Inspection;
using Spectre.Console;

namespace Mesh.Pbm;

/// <summary>Prints a command's output as it arrives: lines and JSON immediately, a table when it is complete.</summary>
internal sealed class OutputPrinter(Terminal terminal)
{
    private const int BetweenColumns = 2;

    /// <summary>Times, phases and most names are no longer than this.</summary>
    private const int MaxUnwrappedChars = 24;

    private Table? _table;

    public void Print(OutputPart part)
    {
        if (part.Row is { } row)
        {
            // A node may have another version or misbehave: a row that does not fit the table is printed as a line.
            if (_table?.Columns.Count == row.Length)
            {
                _table.AddRow(row.Select(Terminal.TextOf));
                foreach (var (column, cell) in _table.Columns.Zip(row))
                {
                    // If no column can wrap, a table that is too wide shrinks all columns equally, and its narrow columns disappear.
                    column.NoWrap &= cell.Text.Length <= MaxUnwrappedChars;
                }
            }
            else
            {
                terminal.WriteLine(row);
            }

            return;
        }

        EndTable();
        switch (part)
        {
            case { Line: { } line }:
                terminal.WriteLine(line);
                break;
            case { Columns: { } columns }:
                BeginTable([.. columns]);
                break;
            case { Json: { } json }:
                terminal.WriteRaw(TerminalText.Escape(json), ends: part.GoesOn is not true);
                break;
            case { Picture: true }:
                terminal.Clear();
                break;
        }
    }

    /// <summary>Shows everything that is complete; at the end of a command also the last table.</summary>
    public void Flush(bool ended)
    {
        if (ended)
        {
            EndTable();
        }

        terminal.Flush();
    }

    private void BeginTable(OutputColumn[] columns)
    {
        _table = new Table().NoBorder();
        foreach (var column in columns)
        {
            _table.AddColumn(new TableColumn(Terminal.TextOf(new(column.Heading, Tone.Strong)))
            {
                Alignment = column.ToTheRight ? Justify.Right : Justify.Left,
                NoWrap = true,
                Padding = new Padding(0, 0, BetweenColumns, 0),
            });
        }
    }

    private void EndTable()
    {
        if (_table is not null)
        {
            terminal.Write(_table);
            _table = null;
        }
    }
}
