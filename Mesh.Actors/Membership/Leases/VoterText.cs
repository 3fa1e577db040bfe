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
        voter.For is { } time ? $"since {UtcText.DateAndMinute(now - time)}" : "since this node has started";

    /// <summary>What to do about a missing voter.</summary>
    public static string Advice(MissingVoter voter) => voter.MovedTo is { } address
        ? $"{voter.Name}, which was there, is at {address} now, and has no vote. Start it at its former address, "
            + $"or give it its vote back: pbm mesh voters replace {voter.Silent.Address} {voter.Name}"
        : "Start it at that address, or repair the network to it. If it is lost for good, let another node vote in its place: "
            + $"pbm mesh voters replace {voter.Silent.Address} NODE";
}
