using System.Diagnostics.Metrics;

namespace Chat;

/// <summary>Reads this node's metric <c>mesh.state.commits</c>, to show what a reply costs.</summary>
public sealed class CommitCounter(IMeterFactory meters)
{
    public long Read()
    {
        var commits = 0L;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Name == "mesh.state.commits" && instrument.Meter.Scope == meters)
            {
                self.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((_, count, _, _) => commits += count);
        listener.Start();
        listener.RecordObservableInstruments();
        return commits;
    }
}
