using Mesh.Storage.Groups;

namespace Mesh.Storage.Tests.Groups;

public sealed class GroupQueueTests
{
    private readonly GroupQueue _queue = new();

    [Fact]
    public void AGroupIsSortedSoThatNoTwoWaitForEachOther()
    {
        Add("c", "b", "a", "B");

        Assert.Equal("B a b c", Take());
        Assert.Equal("", Take());
    }

    [Fact]
    public void AKeyIsInAGroupOnce()
    {
        Add("a", "b", "a", "a");

        Assert.Equal("a b, a, a", $"{Take()}, {Take()}, {Take()}");
    }

    [Fact]
    public void AGroupHasAtMost64Keys()
    {
        Add([.. Enumerable.Range(0, 100).Select(number => $"{number}")]);

        Assert.Equal(64, _queue.Take().Count);
        Assert.Equal(36, _queue.Take().Count);
    }

    [Fact]
    public void AGroupHasAtMost256KiBUnlessOneEntryHasMore()
    {
        var quarter = GroupQueue.MaxBytes / 4;
        foreach (var (key, bytes) in new[] { ("a", quarter), ("b", 3 * quarter), ("c", 1), ("d", 9 * quarter), ("e", 1) })
        {
            _queue.Add(Entry(key, bytes));
        }

        Assert.Equal("a b, c, d, e", $"{Take()}, {Take()}, {Take()}, {Take()}");
    }

    [Fact]
    public void WhatMayHaveFailedItsGroupGoesAlone()
    {
        Add("a");
        _queue.Add(Entry("b", goesAlone: true));
        Add("c", "d");

        Assert.Equal("a, b, c d", $"{Take()}, {Take()}, {Take()}");
    }

    [Fact]
    public void WhatWasGivenUpIsNotTaken()
    {
        var entry = Entry("a");
        _queue.Add(entry);
        Add("b");

        Assert.True(_queue.Remove(entry));
        Assert.False(_queue.Remove(entry));
        Assert.Equal("b", Take());
    }

    [Fact]
    public void WhatIsReturnedComesFirst()
    {
        Add("a");
        var failed = _queue.Take();
        Add("a", "b");
        _queue.Return(failed[0]);

        Assert.Same(failed[0], _queue.Take()[0]);
    }

    private static CommitEntry Entry(string key, int bytes = 0, bool goesAlone = false) => new(
        new KeyCommit { Before = new KeyVersion(new DurableKey("account", key), 0, 0), State = new byte[bytes] }, TaskCreationOptions.None, default)
    {
        GoesAlone = goesAlone,
    };

    private void Add(params string[] keys)
    {
        foreach (var key in keys)
        {
            _queue.Add(Entry(key));
        }
    }

    private string Take() => string.Join(' ', _queue.Take().Select(entry => entry.Key.Key));
}
