namespace Mesh.Storage;

/// <summary>The error messages for a refused import.</summary>
internal static class ImportFaults
{
    public static string NotEmpty(DurableKey there) =>
        $"The store already contains keys, such as {there}. Mixing the state of two clusters could lose data. Import into an empty "
        + "database or directory.";

    public static string IsThere(DurableKey key) => $"The key {key} already exists in the store. Nothing was imported.";

    public static string MessageIsThere(DurableKey key) =>
        $"A message to {key} already exists in the store, and would take effect twice. Nothing was imported.";

    public static string EntryIsThere(DurableKey key) =>
        $"An entry of a collection of {key} already exists in the store, or appears twice in the import. Nothing was imported.";

    public static string Twice(DurableKey key) => $"The key {key} appears twice in the import. Nothing was imported.";
}
