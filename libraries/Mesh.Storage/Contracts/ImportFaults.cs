namespace Mesh.Storage;

/// <summary>Why an import is refused.</summary>
internal static class ImportFaults
{
    public static string NotEmpty(DurableKey there) =>
        $"The store has keys already, such as {there}. To mix two clusters' state could lose some of it: "
        + "name an empty database or directory.";

    public static string IsThere(DurableKey key) => $"{key} is stored already. Nothing was imported.";

    public static string MessageIsThere(DurableKey key) => $"A message to {key} is stored already, and would take effect twice. Nothing was imported.";

    public static string Twice(DurableKey key) => $"{key} comes twice. Nothing was imported.";
}
