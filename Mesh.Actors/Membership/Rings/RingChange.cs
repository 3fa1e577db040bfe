using System.Globalization;

namespace Mesh.Membership;

/// <summary>Describes a change of a ring for the log. Pure.</summary>
/// <remarks>
/// Compares the members' shares before and after, which is cheap on large rings. This is exact for one node that joined, left or
/// changed its weight, since no other keys move. For several at once, it is the net gain or loss of each.
/// </remarks>
internal static class RingChange
{
    private const int MaxNames = 20;
    private const double Noise = 1e-9; // rounding errors: a share is the sum of many arcs

    /// <summary>Lists the members; for very many, the first and the number of others.</summary>
    public static string Members(Ring ring) => FirstOf([.. ring.Members.Select(member => member.Name)]);

    /// <summary>Describes which part of the keys moves, and between which nodes.</summary>
    /// <param name="before">The previous ring; null for none.</param>
    /// <param name="after">The new ring.</param>
    public static string Moves(Ring? before, Ring after)
    {
        if (before is null || before.Members.IsEmpty)
        {
            return "this is the first ring on this node";
        }

        var (old, now) = (Shares(before), Shares(after));
        var gains = old.Keys.Union(now.Keys, StringComparer.Ordinal)
            .Select(name => (Name: name, Gain: now.GetValueOrDefault(name) - old.GetValueOrDefault(name)))
            .Where(one => Math.Abs(one.Gain) > Noise)
            .OrderByDescending(one => Math.Abs(one.Gain))
            .ThenBy(one => one.Name, StringComparer.Ordinal)
            .ToArray();
        var moved = gains.Where(one => one.Gain > 0).Sum(one => one.Gain);
        return moved == 0
            ? "no keys move"
            : $"{Percent(moved)} of the keys move, from {Format(gains.Where(one => one.Gain < 0))} to "
                + $"{Format(gains.Where(one => one.Gain > 0))}";
    }

    private static Dictionary<string, double> Shares(Ring ring) => ring.Members
        .Select((member, index) => (member.Name, Share: ring.ShareOf(index)))
        .ToDictionary(one => one.Name, one => one.Share, StringComparer.Ordinal);

    private static string Format(IEnumerable<(string Name, double Gain)> gains) =>
        FirstOf([.. gains.Select(one => $"{one.Name} ({Percent(Math.Abs(one.Gain))})")]);

    private static string FirstOf(string[] names) => names.Length <= MaxNames
        ? string.Join(", ", names)
        : $"{string.Join(", ", names.Take(MaxNames))} and {names.Length - MaxNames} more";

    private static string Percent(double share) => string.Create(CultureInfo.InvariantCulture, $"{share * 100:0.0} %");
}
