namespace Mesh.Benchmarks.Collections;

[MeshService("archive")]
internal interface IArchive
{
    ValueTask AppendAsync(int lines);

    /// <summary>Removes all lines, so that a small collection stays small.</summary>
    ValueTask ClearAsync();
}

internal sealed record Archive
{
    public long Lines { get; init; }

    [Indexed]
    public int Rank { get; init; }
}

internal sealed record ArchiveLine(string Author, string Text);

internal sealed class ArchiveService(IState<Archive> state, IStateMap<long, ArchiveLine> lines) : IArchive
{
    private static readonly ArchiveLine Line = new("anna", "A line of a chat, which has about as many characters as this one.");

    public ValueTask AppendAsync(int count)
    {
        for (var line = 0; line < count; line++)
        {
            state.Value = state.Value with { Lines = state.Value.Lines + 1 };
            lines.Set(state.Value.Lines, Line);
        }

        return default;
    }

    public ValueTask ClearAsync()
    {
        state.Clear();
        return default;
    }
}
