namespace Mesh.Tests.Membership;

/// <summary>The settings of a node at some port, with seeds on ports from 5001.</summary>
internal static class VoterSeeds
{
    public static string Hocon(int voters, int port) =>
        $"mesh.node {{ port = {port}, seeds = \"{string.Join(',', Enumerable.Range(5001, voters).Select(own => $"127.0.0.1:{own}"))}\" }}";
}
