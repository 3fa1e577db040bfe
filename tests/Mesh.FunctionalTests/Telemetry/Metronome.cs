namespace Mesh.FunctionalTests.Telemetry;

/// <summary>A service with a timer, for the metrics that only such services report.</summary>
[MeshService("metronome")]
public interface IMetronome
{
    ValueTask Start();

    ValueTask Tick();
}

public sealed class MetronomeService(ITimers<IMetronome> timers) : IMetronome
{
    public ValueTask Start()
    {
        timers.Every("tick", TimeSpan.FromMilliseconds(50), metronome => metronome.Tick());
        return default;
    }

    public ValueTask Tick() => default;
}
