using System.Globalization;
using Mesh.Membership;

namespace Mesh.Administration;

/// <summary>Describes ring changes: who joined or left, and how much moved between which nodes. Pure.</summary>
internal static class RingEvents
{
    /// <summary>Services with an event of their own after one change; the others are summarized.</summary>
    public const int MaxServices = 8;

    private const int MaxMoves = 4;
    private const int MaxNames = 5;

    /// <summary>
    /// Returns the events of a change. Equal changes are compared once: the moves of large rings take milliseconds to compute.
    /// </summary>
    public static IEnumerable<ObservedEvent> Between(IReadOnlyDictionary<string, Ring> before, IReadOnlyDictionary<string, Ring> after)
    {
        var known = new Dictionary<(ulong, ulong), string>();
        var changed = before.Keys.Union(after.Keys)
            .Order(StringComparer.Ordinal)
            .Select(service => (Service: service, Before: RingOf(before, service), After: RingOf(after, service)))
            .Where(one => one.Before.Digest != one.After.Digest)
            .ToArray();
        foreach (var (service, old, now) in changed.Take(MaxServices))
        {
            if (!known.TryGetValue((old.Digest, now.Digest), out var text))
            {
                known[(old.Digest, now.Digest)] = text = TextOf(old, now);
            }

            yield return new(NodeEventKind.RingChanged, service, $"The ring of {service} has changed: {text}");
        }

        if (changed.Length > MaxServices)
        {
            var more = changed.Length - MaxServices;
            yield return new(
                NodeEventKind.RingChanged, changed[MaxServices].Service,
                $"The rings of {changed[MaxServices].Service} and {more - 1} more services have changed at the same time.");
        }
    }

    private static Ring RingOf(IReadOnlyDictionary<string, Ring> rings, string service) =>
        rings.TryGetValue(service, out var ring) ? ring : Ring.Empty;

    private static string TextOf(Ring before, Ring after)
    {
        if (after.PointCount == 0)
        {
            return "no node offers the service anymore.";
        }

        if (before.PointCount == 0)
        {
            return $"{Names(after.Members.Select(member => member.Name))} now {Offers(after.Members.Length)} the service.";
        }

        var moves = RingMoves.Between(before, after);
        return $"{Members(before, after)} {Percent(moves.Sum(move => move.Share))} of all keys have a new owner: {Moves(moves)}.";
    }

    private static string Members(Ring before, Ring after)
    {
        var (then, now) = (before.Members.Select(member => member.Name).ToArray(), after.Members.Select(member => member.Name).ToArray());
        string[] parts = [.. Part(now.Except(then), "joined the ring"), .. Part(then.Except(now), "left the ring")];
        return parts is [] ? "a node's weight changed." : $"{string.Join(", ", parts)}.";
    }

    private static IEnumerable<string> Part(IEnumerable<string> names, string what) =>
        names.ToArray() is { Length: > 0 } some ? [$"{Names(some)} {what}"] : [];

    private static string Moves(IReadOnlyCollection<RingMove> moves)
    {
        var listed = moves.Take(MaxMoves).Select(move => $"{Percent(move.Share)} from {move.From} to {move.To}");
        return moves.Count <= MaxMoves ? string.Join(", ", listed) : $"{string.Join(", ", listed)}, and the rest in "
            + $"{moves.Count - MaxMoves} smaller moves";
    }

    private static string Offers(int count) => count == 1 ? "offers" : "offer";

    private static string Names(IEnumerable<string> names) => EventText.Names([.. names], MaxNames);

    private static string Percent(double share) => (share * 100).ToString("0.0' %'", CultureInfo.InvariantCulture);
}
