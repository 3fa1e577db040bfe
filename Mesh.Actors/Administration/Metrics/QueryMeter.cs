using System.Diagnostics.Metrics;
using Mesh.Keys;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>Metrics of queries and indexes. Only services that have been queried, or that have indexes, report them.</summary>
internal static class QueryMeter
{
    public static void Create(Meter meter, QueryDispatcher queries)
    {
        meter.CreateObservableCounter(
            "mesh.state.queries", () => MeasureQueries(handler => handler.Answered), "{query}", "Pages and counts that this node has answered.");
        meter.CreateObservableCounter(
            "mesh.state.queries.failed", () => MeasureQueries(handler => handler.Failed), "{query}", "Queries that this node has refused or could not answer.");
        meter.CreateObservableUpDownCounter(
            "mesh.state.indexes.incomplete",
            () => MeasureIndexes(service => service.Indexes.Members.Length - service.Builder.Statuses.Count(index => index.IsComplete)),
            "{index}",
            "Number of indexes that were not complete when this node last checked.");
        meter.CreateObservableCounter(
            "mesh.state.indexed.keys", () => MeasureIndexes(service => service.Builder.IndexedKeys), "{key}", "Keys that this node has indexed in the background.");

        IEnumerable<Measurement<long>> MeasureQueries(Func<QueryHandler, long> read) => queries.Handlers
            .Where(handler => handler.Answered + handler.Failed > 0)
            .Select(handler => Labels.Of(read(handler), Labels.Service, handler.Service));

        IEnumerable<Measurement<long>> MeasureIndexes(Func<ServiceQueries, long> read) => queries.Handlers
            .Where(handler => handler.Queries is { Indexes.Members.IsEmpty: false })
            .Select(handler => Labels.Of(read(handler.Queries!), Labels.Service, handler.Service));
    }
}
