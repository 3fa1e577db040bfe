namespace Mesh.Membership;

/// <summary>A node on a hash ring.</summary>
/// <param name="Name">The node's name, which must not be empty. Names are compared ordinally.</param>
/// <param name="Weight">The node's share of the ring relative to other nodes, from 1 to 100.</param>
public readonly record struct RingMember(string Name, int Weight)
{
    /// <summary>The maximum weight. The minimum weight is 1.</summary>
    public const int MaxWeight = 100;

    /// <summary>Returns the members sorted by ordinal name, the order on every ring.</summary>
    /// <exception cref="ArgumentException">A name is empty or duplicated, or a weight is out of range.</exception>
    internal static RingMember[] Sorted(IEnumerable<RingMember> members)
    {
        var sorted = members.ToArray();
        foreach (var member in sorted)
        {
            member.Check();
        }

        Array.Sort(sorted, static (a, b) => string.CompareOrdinal(a.Name, b.Name));
        for (var i = 1; i < sorted.Length; i++)
        {
            if (string.Equals(sorted[i].Name, sorted[i - 1].Name, StringComparison.Ordinal))
            {
                throw new ArgumentException(
                    $"The name '{sorted[i].Name}' is on the ring twice; each name must be unique.",
                    nameof(members));
            }
        }

        return sorted;
    }

    private void Check()
    {
        if (string.IsNullOrEmpty(Name))
        {
            throw new ArgumentException(
                $"A member of weight {Weight} has an empty name; a ring needs each node's stable name.", "members");
        }

        if (Weight is < 1 or > MaxWeight)
        {
            throw new ArgumentException(
                $"The weight of '{Name}' is {Weight}; it must be 1 to {MaxWeight}.", "members");
        }
    }
}
