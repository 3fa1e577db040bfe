using Mesh.Membership;

namespace Mesh.Tests.Membership;

/// <summary>Members and keys for tests of rings. Everything random comes from a seed that a failure prints.</summary>
internal static class RingSamples
{
    public const int PointsPerWeight = 256;

    public static Ring RingOf(params string[] names) => Ring.Build(MembersOf(names), PointsPerWeight);

    /// <summary>Creates a ring from given points, for cases that hashes practically never produce, such as two equal points.</summary>
    public static Ring FromPoints(IEnumerable<RingMember> members, IEnumerable<(string Name, ulong Position)> points)
    {
        var sorted = RingMember.Sorted(members);
        RingPoint[] given = [.. points.Select(p => new RingPoint(p.Position, Array.FindIndex(sorted, m => m.Name == p.Name)))];
        return new Ring(sorted, RingHash.DigestOf(sorted, 1), new RingPoints(given));
    }

    public static RingMember[] MembersOf(params string[] names) =>
        Array.ConvertAll(names, name => new RingMember(name, 1));

    /// <summary>node1, node2, … as in a deployment.</summary>
    public static RingMember[] Numbered(string prefix, int count) =>
        MembersOf([.. Enumerable.Range(1, count).Select(i => $"{prefix}{i}")]);

    public static RingMember[] RandomMembers(Random random, int count, int maxWeight = 1)
    {
        var names = new HashSet<string>();
        while (names.Count < count)
        {
            names.Add($"n{random.NextInt64():x}");
        }

        return [.. names.Select(name => new RingMember(name, random.Next(1, maxWeight + 1)))];
    }

    public static ulong[] RandomPositions(Random random, int count) =>
        [.. Enumerable.Range(0, count).Select(_ => (ulong)random.NextInt64(long.MinValue, long.MaxValue))];

    public static string NameAt(this Ring ring, ulong position) => ring.Members[ring.OwnerAt(position)].Name;

    public static string[] PreferenceListNames(this Ring ring, ulong position, int length)
    {
        var list = new int[length];
        var count = ring.PreferenceListAt(position, list);
        return [.. list.Take(count).Select(i => ring.Members[i].Name)];
    }
}
