namespace Mesh.Gateway.Dashboard.Views;

/// <summary>
/// Chooses which nodes of a ring get a label, and where: all if there are few, a selection if there are many, and unhealthy ones
/// in any case. Pure.
/// </summary>
internal static class RingLabels
{
    /// <summary>Up to this number of nodes, labels are horizontal and include the share.</summary>
    internal const int MaxHorizontal = 9;

    /// <summary>Number of rotated labels that fit.</summary>
    internal const int Places = 88;

    private const int MaxHealthy = 40;
    private const double FlatRadius = 148;
    private const double TurnedRadius = 178;
    private const int MaxTextLength = 13;

    /// <summary>Returns a label for each node, or null.</summary>
    /// <param name="nodes">Their names and shares, the middles of their arcs as fractions of a turn, and whether they are healthy.</param>
    internal static RingLabel?[] Of(IReadOnlyList<(string Name, double Share, double Middle, bool IsWell)> nodes)
    {
        var labels = new RingLabel?[nodes.Count];
        var taken = new bool[Places];
        var step = (nodes.Count + MaxHealthy - 1) / MaxHealthy;
        foreach (var index in Enumerable.Range(0, nodes.Count).OrderBy(index => nodes[index].IsWell).ThenBy(index => index))
        {
            var node = nodes[index];
            if (nodes.Count <= MaxHorizontal)
            {
                labels[index] = Flat(Shorten(node.Name, nodes.Select(other => other.Name)), node.Share, node.Middle);
            }
            else if (!node.IsWell || (index % step == 0 && IsFree(taken, PlaceOf(node.Middle))))
            {
                labels[index] = Take(taken, PlaceOf(node.Middle)) is { } place
                    ? Turned(Shorten(node.Name, nodes.Select(other => other.Name)), place / (double)Places)
                    : null;
            }
        }

        return labels;
    }

    private static int PlaceOf(double middle) => (int)Math.Round(middle * Places) % Places;

    // A free place on each side keeps labels of healthy nodes apart from all others.
    private static bool IsFree(bool[] taken, int place) =>
        !taken[place] && !taken[(place + 1) % Places] && !taken[(place + Places - 1) % Places];

    /// <summary>Takes the place, or the next free one; null when there is none.</summary>
    private static int? Take(bool[] taken, int place)
    {
        for (var tried = 0; tried < Places; tried++, place = (place + 1) % Places)
        {
            if (!taken[place])
            {
                taken[place] = true;
                return place;
            }
        }

        return null;
    }

    private static RingLabel Flat(string name, double share, double middle)
    {
        var (x, y) = RingGeometry.At(middle, FlatRadius);
        return new(name, Figures.Percent(share), Figures.Place(x), Figures.Place(y), null, false);
    }

    private static RingLabel Turned(string name, double turn)
    {
        var (x, y) = RingGeometry.At(turn, TurnedRadius);
        var isRight = turn < 0.5; // there a text that reads outward ends at the arc
        return new(name, null, Figures.Place(x), Figures.Place(y), Figures.Place((turn * 360) + (isRight ? -90 : 90)), isRight);
    }

    /// <summary>Keeps the part of a long name in which it differs from the most similar name, such as the end of a pod's name.</summary>
    private static string Shorten(string name, IEnumerable<string> all)
    {
        if (name.Length <= MaxTextLength)
        {
            return name;
        }

        var shared = all.Where(other => other != name).Select(other => name.AsSpan().CommonPrefixLength(other)).DefaultIfEmpty().Max();
        var text = shared < MaxTextLength - 1 ? name : $"…{name[Math.Min(shared - (MaxTextLength / 2), name.Length - MaxTextLength + 1)..]}";
        return text.Length <= MaxTextLength ? text : $"{text[..(MaxTextLength - 1)]}…";
    }
}
