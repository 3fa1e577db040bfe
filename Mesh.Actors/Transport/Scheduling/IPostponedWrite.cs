namespace Mesh.Transport;

/// <summary>A write that can wait until the end of the batch that runs on this thread.</summary>
internal interface IPostponedWrite
{
    /// <summary>Writes everything that has accumulated, unless another thread has done so.</summary>
    void WriteNow();

    /// <summary>Whether it posts to other outboxes, which should be written after it.</summary>
    bool GoesFirst => false;
}
