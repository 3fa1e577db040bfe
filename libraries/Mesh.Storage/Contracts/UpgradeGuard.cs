namespace Mesh.Storage;

/// <summary>Keeps Mesh 1.x and Mesh 2 from serving one store together. Each kind of store has its own way to find the 1.x nodes.</summary>
/// <remarks>
/// Mesh 2 uses a store only after it has raised the schema version to <see cref="FirstVersionOf2"/>, which Mesh 1.x refuses to open.
/// The guard delays that one upgrade while 1.x nodes run. Later schema versions are not guarded, so 2.x releases can run side by side.
/// </remarks>
internal static class UpgradeGuard
{
    /// <summary>The last schema version that Mesh 1.x can use, in PostgreSQL and in SQLite.</summary>
    public const int LastVersionOf1X = 3;

    /// <summary>The first schema version that Mesh 2 can use. No release has used the versions in between.</summary>
    public const int FirstVersionOf2 = 5;

    private const string Guide = "See docs/releases/2.0.0.md";

    /// <summary>Whether 1.x nodes may be using a store. Version 0 is a store without tables.</summary>
    public static bool Applies(long version) => version is > 0 and < FirstVersionOf2;

    /// <summary>Returns the reason for the delay, with its remedy. The text contains no apostrophe, so SQL can quote it.</summary>
    /// <param name="nodes">The 1.x nodes.</param>
    public static string Explain(string nodes) =>
        $"Mesh 2 cannot upgrade the store while nodes of Mesh 1.x use it: {nodes}. Stop all 1.x nodes. A rolling update that waits for a "
        + $"new node to become ready would wait forever. {Guide}";

    /// <summary>Creates the error of a process that only sends, exports or imports. An upgrade by such a process would lock out stopped 1.x nodes.</summary>
    public static UpgradePendingException CreateNotUpgraded() => new(
        "the store has the tables of Mesh 1.x or earlier, and only a node upgrades them. Stop all 1.x nodes and start a node of this "
        + $"release first, or use Mesh 1.x for this operation. {Guide}");
}

/// <summary>The store still belongs to Mesh 1.x, and this process has changed nothing.</summary>
internal sealed class UpgradePendingException(string message) : StoreUnavailableException(message);
