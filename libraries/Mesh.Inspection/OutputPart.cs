using System.Collections.Immutable;

namespace Mesh.Inspection;

/// <summary>Represents a piece of text that has one tone.</summary>
/// <param name="Text">The text, without line breaks. The client escapes terminal control characters.</param>
/// <param name="Tone">The tone, which determines how the client styles the text.</param>
public sealed record OutputSpan(string Text, Tone Tone = Tone.Plain)
{
    /// <summary>Converts a string to a span of plain text.</summary>
    public static implicit operator OutputSpan(string text) => new(text);
}

/// <summary>Describes a column of a table.</summary>
/// <param name="Heading">The column heading, which may be empty.</param>
/// <param name="ToTheRight">Whether the cells are right-aligned, which suits numbers.</param>
public sealed record OutputColumn(string Heading, bool ToTheRight = false);

/// <summary>
/// Represents the smallest unit of a command's output. Exactly one property is set, except that <see cref="GoesOn"/> accompanies
/// <see cref="Json"/>.
/// </summary>
/// <remarks>A table consists of a part with columns and the rows that follow it. Any other part ends the table.</remarks>
public sealed record OutputPart
{
    /// <summary>Gets a line of text.</summary>
    public ImmutableArray<OutputSpan>? Line { get; init; }

    /// <summary>Gets the columns of a table that begins with this part.</summary>
    public ImmutableArray<OutputColumn>? Columns { get; init; }

    /// <summary>Gets the next row of the table, with one cell per column.</summary>
    public ImmutableArray<OutputSpan>? Row { get; init; }

    /// <summary>
    /// Gets a value that starts a new screen of output. The screen replaces the previous screen if the terminal supports that, and is
    /// appended otherwise.
    /// </summary>
    public bool? Picture { get; init; }

    /// <summary>Gets a piece of a JSON document, in ASCII and without line breaks.</summary>
    public string? Json { get; init; }

    /// <summary>Gets a value that indicates whether the document in <see cref="Json"/> continues in the next part.</summary>
    public bool? GoesOn { get; init; }

    internal bool HasNullElement =>
        (Line is { } line && line.Any(IsNull)) || (Row is { } row && row.Any(IsNull))
        || (Columns is { } columns && columns.Any(column => column is not { Heading: not null }));

    private static bool IsNull(OutputSpan? span) => span is not { Text: not null };
}
