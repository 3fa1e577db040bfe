using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Mesh.TestKit.Tests.Events;

public sealed record ArticlePrinted(string Title);

[MeshTopic("staff")]
[JsonDerivedType(typeof(Hired), "hired")]
[JsonDerivedType(typeof(Retired), "retired")]
public abstract record StaffChange(string Name);

public sealed record Hired(string Name) : StaffChange(Name);

public sealed record Retired(string Name) : StaffChange(Name);

[MeshService("paper")]
public interface IPaper
{
    ValueTask Print(params string[] titles);

    ValueTask PrintFor(string paper, string title, int times = 1);

    ValueTask PrintAndRefuse(string title);

    ValueTask Replace(string retired, string hired);

    [ReadOnly]
    ValueTask PrintWhileReading();
}

public sealed class PaperService(IEvents events) : IPaper
{
    public ValueTask Print(params string[] titles)
    {
        Array.ForEach(titles, title => events.Publish(new ArticlePrinted(title)));
        return default;
    }

    public ValueTask PrintFor(string paper, string title, int times)
    {
        for (var time = 0; time < times; time++)
        {
            events.Publish(paper, new ArticlePrinted(title));
        }

        return default;
    }

    public ValueTask PrintAndRefuse(string title)
    {
        events.Publish(new ArticlePrinted(title));
        throw MeshException.Refused("libel", "It is not true.");
    }

    public ValueTask Replace(string retired, string hired)
    {
        events.Publish(new Retired(retired));
        events.Publish(new Hired(hired));
        return default;
    }

    public ValueTask PrintWhileReading() => Print("secret");
}

/// <summary>What a key has got, in its order.</summary>
public sealed record Shelf
{
    public ImmutableList<string> Items { get; init; } = [];

    public Shelf With(string item) => new() { Items = Items.Add(item) };
}

/// <summary>The titles at which subscribers fail.</summary>
public sealed class Jams : ConcurrentDictionary<string, bool>;

[MeshService("archive")]
public interface IArchive
{
    [On<ArticlePrinted>]
    ValueTask File(ArticlePrinted article, CancellationToken cancellation = default);

    [On<StaffChange>]
    Task Note(StaffChange change);

    ValueTask AlsoFile(string paper);

    ValueTask StopFiling(string paper);

    [ReadOnly]
    ValueTask<ImmutableList<string>> Show();
}

public sealed class ArchiveService(IState<Shelf> state, IEvents events, Jams jams) : IArchive
{
    public ValueTask File(ArticlePrinted article, CancellationToken cancellation)
    {
        state.Value = state.Value.With(article.Title);
        return jams.ContainsKey(article.Title) ? throw new IOException("It is jammed.") : default;
    }

    public Task Note(StaffChange change)
    {
        state.Value = state.Value.With($"{change.GetType().Name} {change.Name}");
        return Task.CompletedTask;
    }

    public ValueTask AlsoFile(string paper)
    {
        events.Subscribe<ArticlePrinted>(paper);
        return default;
    }

    public ValueTask StopFiling(string paper)
    {
        events.Unsubscribe<ArticlePrinted>(paper);
        return default;
    }

    public ValueTask<ImmutableList<string>> Show() => new(state.Value.Items);
}

[MeshService("reader")]
public interface IReader
{
    ValueTask Follow(string paper);

    ValueTask Unfollow(string paper);

    ValueTask FollowStaff(string paper);

    [On<ArticlePrinted>(ByRequest = true)]
    ValueTask Read(MeshEvent<ArticlePrinted> article);

    [ReadOnly]
    ValueTask<ImmutableList<string>> Show();
}

public sealed class ReaderService(IState<Shelf> state, IEvents events) : IReader
{
    public ValueTask Follow(string paper)
    {
        events.Subscribe<ArticlePrinted>(paper);
        return default;
    }

    public ValueTask Unfollow(string paper)
    {
        events.Unsubscribe<ArticlePrinted>(paper);
        return default;
    }

    public ValueTask FollowStaff(string paper)
    {
        events.Subscribe<StaffChange>(paper);
        return default;
    }

    public ValueTask Read(MeshEvent<ArticlePrinted> article)
    {
        state.Value = state.Value.With($"{article.Key} {article.Number} {article.Value.Title}");
        return default;
    }

    public ValueTask<ImmutableList<string>> Show() => new(state.Value.Items);
}
