using Mesh.Administration;
using Mesh.Background;
using Mesh.Storage;
using Mesh.Tests.Background;

namespace Mesh.Tests.Administration;

public sealed class PortableLinksTests
{
    private static readonly DurableKey Key = new("account", "ben");

    [Theory]
    [InlineData(9, 12, true)]
    [InlineData(9, 20, false)]
    [InlineData(11, 14, false)]
    public async Task Export_NewMessagePrecedesADeletionInTheFile_IsDeletedOnlyIfItWasSentAndCommittedFirst(long seq, long commitOrder, bool isCovered)
    {
        var message = KeyRows.Delayed(name: null, dueInMinutes: 5) with { Id = Guid.NewGuid(), Seq = seq, CommitOrder = commitOrder };
        var deletion = KeyRows.Cancel(CancellationMethods.Key) with { Seq = 10, CommitOrder = 13 };
        var archive = new Snapshot(new DeletionNotice(Key), new MessageItem(Key, message), new MessageItem(Key, deletion));

        var imported = await PortableLinks.ExportAsync(archive, service: null, key: null, long.MaxValue, includesEntries: true, default)
            .Select((item, index) => new WorkRow(Key, ((MessageItem)PortableLinks.PrepareImport(item)).Message with { Seq = 100 + index }))
            .ToArrayAsync();

        Assert.Equal(isCovered, AdmissionRules.Covers(imported[1], imported[0]));
        Assert.Equal(1, archive.Exports);
    }

    private sealed class Snapshot(params StoredItem[] items) : IStateArchive
    {
        public int Exports { get; private set; }

        public IAsyncEnumerable<StoredItem> ExportAsync(
            string? service, string? key, long mostMessages, bool includesEntries, CancellationToken cancellation)
        {
            Exports++;
            return items.ToAsyncEnumerable();
        }

        public Task<IReadOnlyList<DurableKey>> ImportAsync(IEnumerable<StoredItem> items, ImportMode mode) => throw new NotSupportedException();

        public Task<bool> ClearAsync(DurableKey key) => throw new NotSupportedException();

        public Task<IReadOnlyList<KeyItem>> ListKeysAsync(DurableKey from, int count) => throw new NotSupportedException();

        public Task PingAsync(CancellationToken cancellation) => throw new NotSupportedException();
    }
}
