using Mesh.Primitives;

namespace Mesh.Routing;

/// <summary>Draws random members of a ring, the same ones again for the same request.</summary>
internal static class MemberDraw
{
    /// <summary>Draws a random member that was not tried and need not be avoided; -1 when there is none.</summary>
    /// <param name="query">The query to draw for.</param>
    /// <param name="number">The number of the draw, from 0.</param>
    /// <param name="except">A member to leave out; -1 for none.</param>
    /// <param name="usedPeerState">Set when a member was skipped because of its state.</param>
    public static int Next(in RouteQuery query, uint number, int except, ref bool usedPeerState)
    {
        const uint Tries = 4;
        var weighed = query;
        var member = -1;
        for (var attempt = 0u; attempt < Tries; attempt++)
        {
            member = SeededDraw.Index(query.Position ^ query.Conditions.Seed, (number * Tries) + attempt, query.Peers.Length);
            if (CanBe(weighed, member, except))
            {
                return member;
            }

            usedPeerState |= member != except;
            weighed = attempt == 0 ? query.WithFailOpen() : weighed;
        }

        for (var step = 1; step <= query.Peers.Length; step++)
        {
            var next = (member + step) % query.Peers.Length;
            if (CanBe(weighed, next, except))
            {
                return next;
            }
        }

        return -1;
    }

    private static bool CanBe(in RouteQuery query, int member, int except) =>
        member != except && !query.WasTried(member) && !query.Avoids(member);
}
