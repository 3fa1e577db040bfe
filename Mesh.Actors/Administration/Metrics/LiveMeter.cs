using System.Diagnostics.Metrics;
using Mesh.Keys;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>Metrics of timers, live objects and keys that are kept active. Only services that use these features report them.</summary>
internal static class LiveMeter
{
    public static void Create(Meter meter, TypedServiceSet services)
    {
        var live = services.All.Where(service => service.Class.IsLive).ToArray();
        meter.CreateObservableUpDownCounter(
            "mesh.service.timers", () => Measure(statistics => statistics.Timers), "{timer}", "Number of timers on this node.");
        meter.CreateObservableCounter(
            "mesh.service.timer.ticks", () => Measure(statistics => statistics.Ticks), "{tick}", "Timer ticks that have succeeded.");
        meter.CreateObservableCounter(
            "mesh.service.timer.ticks.failed", () => Measure(statistics => statistics.FailedTicks), "{tick}", "Timer ticks that have failed.");
        meter.CreateObservableCounter(
            "mesh.service.timer.ticks.skipped",
            () => Measure(statistics => statistics.SkippedTicks),
            "{tick}",
            "Timer ticks that were skipped because their key or node was busy.");
        meter.CreateObservableUpDownCounter(
            "mesh.service.live.objects", () => Measure(statistics => statistics.Objects), "{object}", "Number of live objects on this node.");
        meter.CreateObservableUpDownCounter(
            "mesh.service.keys.kept", () => Measure(statistics => statistics.KeptKeys), "{key}", "Number of keys on this node that are kept active.");

        IEnumerable<Measurement<long>> Measure(Func<LiveStatistics, long> read) =>
            live.Select(service => Labels.Of(read(service.Live), Labels.Service, service.Contract.Name));
    }
}
