using System.Collections.Immutable;
using Mesh.Configuration;
using Mesh.Membership;

namespace Mesh.Tests.Membership;

/// <summary>Creates the state of a node that is in no cluster. Voters are a, b, c…; w is not one.</summary>
internal static class BootstrapRig
{
    public static HostPort At(char node) => new($"{node}", 1);

    public static ImmutableArray<HostPort> List(int voters) => [.. "abcdefg".Take(voters).Select(At)];

    public static BootstrapState Of(string self, int voters, bool alone = false) =>
        new(new BootstrapRules(At(self[0]), List(voters), Options(alone)), TimeSpan.Zero);

    public static FormationOptions Options(bool alone) => new(alone, TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(20));

    public static BootstrapState Hear(BootstrapState formation, string from, BootstrapMessage word, TimeSpan now) =>
        from.Aggregate(formation, (heard, node) => heard.Receive(At(node), word, now));
}
