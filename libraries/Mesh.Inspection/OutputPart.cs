using System.Collections.Immutable;

namespace Mesh.Inspection;

/// <summary>Text of one tone.</summary>
/// <param name="Text">A text without line ends; the client escapes terminal control characters in it.</param>
/// <param name="Tone">Its meaning beyond the words.</param>
public sealed record OutputSpan(string Text, Tone Tone = Tone.Plain)
{
    /// <summary>Plain text.</summary>
    public static implicit operator OutputSpan(string text) => new(text);
}

/// <summary>A column of a table.</summary>
/// <param name="Heading">Its name; may be empty.</param>
/// <param name="ToTheRight">Whether its cells are right-aligned, as numbers are.</param>
public sealed record OutputColumn(string Heading, bool ToTheRight = false);

/// <summary>The smallest unit of a command's output. Exactly one member is set; only <see cref="GoesOn"/> accompanies another.</summary>
/// <remarks>A table consists of its columns and the rows that follow; any other part ends it.</remarks>
public sealed record OutputPart
{
    /// <summary>A line.</summary>
    public ImmutableArray<OutputSpan>? Line { get; init; }

    /// <summary>The columns of a table that begins here.</summary>
    public ImmutableArray<OutputColumn>? Columns { get; init; }

    /// <summary>The next row of the table, with one cell per column.</summary>
    public ImmutableArray<OutputSpan>? Row { get; init; }

    /// <summary>Begins a picture that replaces the previous one if the output allows it, and follows it otherwise.</summary>
    public bool? Picture { get; init; }

    /// <summary>A piece of a JSON document: ASCII, without line ends.</summary>
    public string? Json { get; init; }

    /// <summary>Set with <see cref="Json"/> when the document continues in the next part; never set alone.</summary>
    public bool? GoesOn { get; init; }

    internal bool HasNullElement =>
        (Line is { } line && line.Any(IsNull)) || (Row is { } row && row.Any(IsNull))
        || (Columns is { } columns && columns.Any(column => column is not { Heading: not null }));

    private static bool IsNull(OutputSpan? span) => span is not { Text: not null };
}
