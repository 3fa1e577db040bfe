namespace Mesh.Services;

/// <summary>Work that another package runs outside of requests. The test kit finds it in the container, to await or discard it.</summary>
internal interface IBackgroundWork
{
    /// <summary>Describes the work that is running or about to run.</summary>
    IEnumerable<string> DescribeRunning();

    /// <summary>Cancels running work, and drops queued work. A reset calls this method until nothing runs.</summary>
    void Discard();
}
