using System.Collections.Immutable;
using Mesh.Telemetry;

namespace Mesh.Membership;

/// <summary>Formats which voters are missing, since when, and what to do. Pure.</summary>
internal static class VoterText
{
    /// <summary>Lists silent voters: <c>node2:4053 since 2026-11-23 02:35 UTC</c>; empty for none.</summary>
    /// <param name="silent">The voters.</param>
    /// <param name="now">The current time.</param>
    public static string List(ImmutableArray<SilentVoter> silent, DateTimeOffset now) =>
        string.Join(", ", silent.Select(voter => $"{voter.Address} {Since(voter, now)}"));

    /// <summary>Since when a voter is silent.</summary>
    public static string Since(in SilentVoter voter, DateTimeOffset now) =>
        voter.For is { } time ? $"since {UtcText.DateAndMinute(now - time)}" : "since this node started";

    /// <summary>What to do about a missing voter.</summary>
    public static string Advice(MissingVoter voter) => voter.MovedTo is { } address
        ? $"The voter's node, {voter.Name}, now runs at {address}, where it is not a voter. "
          + $"Start the node at its previous address, or make it a voter again: pbm mesh voters replace {voter.Silent.Address} {voter.Name}"
        : $"Start the voter at that address, or repair the network. If the voter is permanently lost, replace it with another node: "
          + $"pbm mesh voters replace {voter.Silent.Address} NODE";
}
