using Mesh.Primitives;
using Mesh.Transport;

namespace Mesh.Tests.Transport;

/// <summary>Keeps everything that a frame reader passes on.</summary>
internal sealed class RecordingSink : IEntrySink
{
    public List<long> Frames { get; } = [];

    public List<(EntryKind Kind, byte[] Body)> Entries { get; } = [];

    public void OnFrame(long sentAt) => Frames.Add(sentAt);

    public void OnEntry(EntryKind kind, EntryReader entry) => Entries.Add((kind, entry.Take(entry.Remaining).ToArray()));
}
