using Mesh.Tests.Support;

namespace Mesh.Browser.Samples;

/// <summary>A clock that starts at the time of the sample snapshots, so that all sample pages show the same time.</summary>
internal sealed class SampleClock : TimeProvider
{
    private readonly long _began = System.GetTimestamp();

    public override DateTimeOffset GetUtcNow() => SampleSnapshots.Noon + System.GetElapsedTime(_began);
}
