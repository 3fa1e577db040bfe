using System.Collections.Immutable;
using System.Text.Json.Nodes;

namespace Mesh.Inspection;

/// <summary>Represents one item of a command's output, in both text and JSON form. This record is immutable.</summary>
/// <param name="Document">The JSON that <c>--json</c> prints on one line, or null to print nothing.</param>
/// <param name="Parts">The parts that are printed without <c>--json</c>.</param>
public sealed record Output(JsonNode? Document, ImmutableArray<OutputPart> Parts)
{
    /// <summary>Converts a string to a line of plain text. Its JSON form is a string.</summary>
    public static implicit operator Output(string line) => new(JsonValue.Create(line), [LineOf(line)]);

    /// <summary>Creates output from lines of plain text. The JSON form of each line is a string.</summary>
    public static IAsyncEnumerable<Output> Lines(IEnumerable<string> lines) =>
        lines.Select(line => (Output)line).ToAsyncEnumerable();

    /// <summary>Creates output that consists of a single item.</summary>
    public static IAsyncEnumerable<Output> Only(JsonNode document, params IEnumerable<OutputPart> parts) =>
        new[] { new Output(document, [.. parts]) }.ToAsyncEnumerable();

    /// <summary>Creates a line of text from one or more spans.</summary>
    public static OutputPart LineOf(params ImmutableArray<OutputSpan> spans) => new() { Line = spans };

    /// <summary>Creates the parts of a table.</summary>
    /// <param name="columns">The columns. A table must have at least one column.</param>
    /// <param name="rows">The rows. Each row must have one cell per column.</param>
    /// <exception cref="ArgumentException">The number of cells in a row differs from the number of columns.</exception>
    public static IEnumerable<OutputPart> Table(
        ImmutableArray<OutputColumn> columns, IEnumerable<ImmutableArray<OutputSpan>> rows)
    {
        yield return new OutputPart { Columns = columns };
        foreach (var row in rows)
        {
            yield return row.Length == columns.Length
                ? new OutputPart { Row = row }
                : throw new ArgumentException($"A row has {row.Length} cells; the table has {columns.Length} columns.");
        }
    }
}
