using System.Diagnostics.Metrics;

namespace Mesh.Keys;

/// <summary>Tells the current <see cref="ConnectionLease"/> that its work runs a command. Npgsql reports that in the caller's flow.</summary>
internal static class CommandListener
{
    private static readonly Lazy<MeterListener> Listener = new(Create);

    /// <summary>Starts listening, for the rest of the process's life.</summary>
    public static void Start() => _ = Listener.Value;

    private static MeterListener Create()
    {
        var listener = new MeterListener
        {
            InstrumentPublished = static (instrument, subscriber) =>
            {
                if (instrument is { Meter.Name: "Npgsql", Name: "db.client.operation.npgsql.executing" })
                {
                    subscriber.EnableMeasurementEvents(instrument);
                }
            },
        };
        listener.SetMeasurementEventCallback<int>(static (_, change, _, _) =>
        {
            if (change > 0)
            {
                ConnectionLease.Current?.OnCommand?.Invoke();
            }
        });
        listener.Start();
        return listener;
    }
}
