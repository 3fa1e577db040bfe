using System.IO.Hashing;
using System.Text;

namespace Mesh.Workflows;

/// <summary>The claim of one attempt to a slot of a limit, from the ask to the release. A stored format.</summary>
/// <param name="Limit">The name of the limit.</param>
/// <param name="Partition">See <see cref="StepOptions.Partition"/>.</param>
/// <param name="Id">Never used again. The tickets of a partition are served in the order of their IDs.</param>
internal sealed record SlotTicket(string Limit, string? Partition, string Id)
{
    public bool IsGranted { get; init; }

    /// <summary>Whether the limit had a backlog when it granted the slot, and takes <see cref="EarlyReleases"/>.</summary>
    public bool IsContended { get; init; }

    /// <summary>How often the step has asked again, in case an operator has dropped its message.</summary>
    public int Repeats { get; init; }

    /// <summary>
    /// Whether the ticket replaces one whose grant had expired. Its own grant never expires, so a backlog or a wrong clock stops no step.
    /// </summary>
    public bool IsReplacement { get; init; }

    /// <summary>Stands for the partition in the keys of the limit's collections, which then have one length and only ASCII.</summary>
    public string PartitionKey => GetPartitionKey(Partition);

    /// <summary>The key in the limit's collections.</summary>
    public string EntryKey => $"{PartitionKey}/{Id}";

    /// <inheritdoc cref="PartitionKey"/>
    public static string GetPartitionKey(string? partition) => Convert.ToHexStringLower(XxHash3.Hash(Encoding.UTF8.GetBytes(partition ?? "")));
}
