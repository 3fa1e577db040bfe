using Mesh.Faults.Processes;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>Sends requests beside a scenario's load, for work that must be in progress at a certain moment.</summary>
internal static class EachKey
{
    /// <summary>The number of keys: enough for each of a few nodes to own some.</summary>
    internal const int Count = 50;

    private const long First = 9 * LoadOptions.NumbersPerLoad;

    /// <summary>Sends one request for each key, all at the same time. None may run twice.</summary>
    /// <param name="through">The node whose gateway is used.</param>
    /// <param name="service">The service.</param>
    /// <param name="round">The number of this call in the scenario, which gives each request its own number.</param>
    /// <param name="deadline">The deadline of each request, in seconds.</param>
    internal static async Task<RequestRecord[]> AskAsync(FaultyNode through, string service, int round = 0, double deadline = 5)
    {
        var options = new LoadOptions([through.Address.Gateway], 0, [service], "")
        {
            Keys = Count,
            IdempotentPercent = 0,
            Deadline = TimeSpan.FromSeconds(deadline),
        };
        using var gateways = new Gateways(options.Gateways);
        using var caller = new Caller(options, gateways);
        return await Task.WhenAll(Enumerable.Range(round * Count, Count).Select(number => caller.SendAsync(options.Plan(First + number))));
    }
}
