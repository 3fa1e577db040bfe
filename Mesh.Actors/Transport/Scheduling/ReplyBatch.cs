namespace Mesh.Transport;

/// <summary>
/// The continuations that one read has unblocked, run in order while reading continues: the callers of completed requests, and requests
/// that waited for voters.
/// </summary>
internal sealed class ReplyBatch(BlockedBatchMonitor watch, BatchPace pace, int size) : ReadBatch<IThreadPoolWorkItem>(watch, pace, size)
{
    public override object Source => this;

    protected override void Run(ReadOnlySpan<IThreadPoolWorkItem> pieces, int index) => pieces[index].Execute();
}
