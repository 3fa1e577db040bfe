using Mesh.Primitives;
using static Mesh.Primitives.Units;

namespace Mesh.Configuration;

/// <summary>
/// The settings for deduplication by request ID (<c>mesh.requests.dedup-window</c> and <c>mesh.requests.dedup-memory</c>).
/// </summary>
/// <param name="Window">How long a node remembers the reply to a request that has an ID.</param>
/// <param name="MemoryBytes">The maximum memory for all remembered replies, in bytes.</param>
internal sealed record DedupOptions(TimeSpan Window, int MemoryBytes)
{
    public static DedupOptions Read(SettingsReader settings) => new(
        settings.Duration("mesh.requests.dedup-window", Millisecond, Hour), settings.Bytes("mesh.requests.dedup-memory", KiB, GiB));
}
