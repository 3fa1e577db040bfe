using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Administration;

/// <summary>An indexed member of a service's state.</summary>
/// <param name="Member">The member's name in JSON.</param>
/// <param name="Type">The type of its values.</param>
/// <param name="IsOrdered">Whether it supports ranges and ordering.</param>
/// <param name="IsComplete">Whether queries can use the index.</param>
/// <param name="Status">The progress of the index, as <c>pbm state indexes</c> shows it.</param>
internal sealed record IndexSummary(string Member, string Type, bool IsOrdered, bool IsComplete, string Status)
{
    public static IndexSummary Create(IndexedMember member, IReadOnlyList<IndexStatus> statuses)
    {
        var index = statuses.FirstOrDefault(status => status.Definition == member.Replacement)
            ?? statuses.FirstOrDefault(status => status.Definition == member.Definition);
        return new(
            member.Name,
            member.Definition.Encoding,
            member.Encoding.IsOrdered,
            index is { IsComplete: true },
            index is null ? "building" : DescribeStatus(index));
    }

    public static string DescribeStatus(IndexStatus index) => index switch
    {
        { ScanPosition: "" } => "building",
        { ScanPosition: not null } => $"building, scanned through the key {GetLastScannedKey(index)}",
        { FirstBacklogKey: { } key } => $"catching up, next key {key}",
        _ => "complete",
    };

    /// <summary>The scan position is the successor of that key.</summary>
    public static string? GetLastScannedKey(IndexStatus index) => index.ScanPosition is { Length: > 0 } position ? position[..^1] : null;
}
