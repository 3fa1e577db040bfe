using Mesh.Benchmarks.ClosedLoop;

namespace Mesh.Benchmarks.Http;

/// <summary>What a run of <c>gateway</c> measures.</summary>
/// <param name="Rounds">How often each server is started and measured.</param>
/// <param name="Connections">How many connections to open, with one request in flight on each.</param>
/// <param name="Seconds">How long each is measured.</param>
/// <param name="WarmUpSeconds">How long each runs before it is measured.</param>
internal sealed record GatewayPlan(int Rounds, int Connections, double Seconds, double WarmUpSeconds)
{
    internal Cell Cell => new(Inside: false, Connections);
}
