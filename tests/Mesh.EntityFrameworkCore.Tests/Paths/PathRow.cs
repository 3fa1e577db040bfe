namespace Mesh.EntityFrameworkCore.Tests.Paths;

/// <summary>A way in which a value reaches the application's code, with a decision for each check.</summary>
/// <param name="Name">The name in the test's output.</param>
/// <param name="RunAsync">Uses the path once.</param>
/// <param name="EntryPoints">The members, routes and request kinds of the product that take this path.</param>
internal sealed record PathRow(string Name, Func<Trial, Task> RunAsync, params string[] EntryPoints)
{
    public required Cell Authorization { get; init; }

    public required Cell Filters { get; init; }

    public required Cell Context { get; init; }

    public required Cell Size { get; init; }

    public required Cell Deduplication { get; init; }

    public required Cell Timeout { get; init; }

    public Dictionary<string, Cell> Cells => new()
    {
        [nameof(Authorization)] = Authorization,
        [nameof(Filters)] = Filters,
        [nameof(Context)] = Context,
        [nameof(Size)] = Size,
        [nameof(Deduplication)] = Deduplication,
        [nameof(Timeout)] = Timeout,
    };
}
