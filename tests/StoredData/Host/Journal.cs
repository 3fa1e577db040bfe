using System.Text.Json;

namespace StoredData;

/// <summary>Stands in for the systems outside an application. The checks read the file that the setting <c>Journal</c> names.</summary>
public sealed class Journal(IConfiguration configuration)
{
    /// <summary>The name by which the checks tell the work of this host from the work that an earlier release has done.</summary>
    public const string Site = "new";

    private readonly Lock _file = new();

    public void Write(string action, string key, object? details = null) => WriteJson(new { Site, key, action, details });

    public void WriteJson(object entry) => WriteLine(JsonSerializer.Serialize(entry, JsonSerializerOptions.Web));

    public void WriteLine(string line)
    {
        lock (_file)
        {
            File.AppendAllLines(configuration["Journal"]!, [line]);
        }
    }
}
