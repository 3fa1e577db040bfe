using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Mesh.Tests.Hosting;

/// <summary>Generates the JSON schema of <c>appsettings.json</c> from the keys and the comments of <c>reference.conf</c>.</summary>
/// <remarks>The schema checks keys and shapes. It leaves the values to the node, which reads a number or a flag from a string too.</remarks>
internal sealed class ConfigurationSchema
{
    private static readonly JsonSerializerOptions Indented =
        new() { WriteIndented = true, NewLine = "\n", Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly JsonObject _definitions = new()
    {
        ["mesh-value"] = new JsonObject { ["type"] = new JsonArray("string", "number", "boolean", "array", "null") },
    };

    public static string Generate(string reference)
    {
        var root = Parse(reference);
        AddNamedSections(root.Children["mesh"]);
        var generator = new ConfigurationSchema();
        root.Children["petabridge"].Children["Cmd"] = root.Children["petabridge"].Children["cmd"];
        root.Children["petabridge"].Children.Remove("cmd");
        var schema = generator.Describe(new("") { Children = { ["Mesh"] = root.Children["mesh"], ["Petabridge"] = root.Children["petabridge"] } }, "");
        schema.Insert(0, "$schema", "http://json-schema.org/draft-07/schema#");
        schema.Remove("additionalProperties"); // the application's own sections
        schema["definitions"] = generator._definitions;
        return schema.ToJsonString(Indented) + "\n";
    }

    private static Key Parse(string reference)
    {
        var sections = new Stack<Key>([new("")]);
        var comment = new List<string>();
        foreach (var line in reference.Split('\n').Select(line => line.Trim()))
        {
            if (line.StartsWith('#'))
            {
                comment.Add(line.TrimStart('#').Trim());
            }
            else if (line.EndsWith('{'))
            {
                sections.Push(line[..^1].Trim().Split('.').Aggregate(
                    sections.Peek(), (parent, name) => parent.Children[name] = new(string.Join('\n', comment))));
                comment.Clear();
            }
            else if (line.Split(" = ", 2) is [var name, var value])
            {
                sections.Peek().Children.TryAdd(name, new(string.Join('\n', comment)) { Default = value.Trim('"') });
            }
            else
            {
                comment.Clear(); // until here, a comment describes several keys
                if (line == "}")
                {
                    sections.Pop();
                }
            }
        }

        return sections.Single();
    }

    /// <summary>Adds the keys that <c>reference.conf</c> describes only in comments, because the deployment names their sections.</summary>
    private static void AddNamedSections(Key mesh)
    {
        var instance = Extend(new(""), "address", "weight", "zone", "ttl");
        instance.Children["metadata"] = new("") { Named = new("") { Default = "" } };
        var upstream = Extend(mesh.Children["upstream-defaults"], "hosts", "dns");
        upstream.Children["instances"] = new("") { Named = instance };
        mesh.Children["services"].Named = Extend(mesh.Children["service-defaults"], "type");
        mesh.Children["upstreams"].Named = upstream;
        mesh.Children["access"].Children["tokens"].Named = Extend(new(""), "hashes", "scopes");

        static Key Extend(Key defaults, params string[] names) => new("")
        {
            Children = new(defaults.Children.Concat(names.Select(name => KeyValuePair.Create(name, new Key("") { Default = "" })))),
        };
    }

    /// <summary>The host's configuration ignores letter case and hyphens. JSON Schema has no flag for the case.</summary>
    private static string CreatePattern(IEnumerable<string> names) => "^(" + string.Join('|', names.Select(name => string.Concat(name.Select(
        letter => letter == '-' ? "-?" : char.IsLetter(letter) ? $"[{char.ToUpperInvariant(letter)}{char.ToLowerInvariant(letter)}]" : $"{letter}")))) + ")$";

    private static JsonObject Refer(string definition) => new() { ["$ref"] = $"#/definitions/{definition}" };

    private static JsonObject DescribeValue(Key key)
    {
        var schema = new JsonObject();
        if (key.Comment.Length > 0)
        {
            schema["description"] = key.Comment;
        }

        // A comment explains a word in a line that begins with that word.
        var words = Regex.Matches(key.Comment, @"(?m)^([a-z][a-z-]+|V\d+_\d+): ").Select(match => match.Groups[1].Value);
        string[] examples = key.Default is "on" or "off" ? ["on", "off"] : [.. words.Prepend(key.Default!).Except(["", "[]"])];
        if (examples.Length > 0)
        {
            schema["examples"] = new JsonArray([.. examples.Select(example => (JsonNode)example)]);
        }

        return schema;
    }

    private JsonObject Describe(Key section, string path)
    {
        var schema = new JsonObject { ["type"] = "object" };
        if (section.Comment.Length > 0)
        {
            schema["description"] = section.Comment;
        }

        if (section.Named is { } named)
        {
            schema["additionalProperties"] = named.Default is null ? Describe(named, $"{path}.NAME") : Refer("mesh-value");
            return schema;
        }

        var (properties, patterns) = (new JsonObject(), new JsonObject { [":"] = true }); // a key can be a whole path, such as Node:Zone
        foreach (var (name, key) in section.Children)
        {
            var below = $"{path}.{name}".TrimStart('.');
            properties[name] = key.Default is null ? Refer(below) : DescribeValue(key);
            if (key.Default is null)
            {
                _definitions[below] = Describe(key, below);
                patterns[CreatePattern([name])] = Refer(below);
            }
        }

        if (section.Children.Where(child => child.Value.Default is not null).Select(child => child.Key).ToArray() is [_, ..] values)
        {
            patterns[CreatePattern(values)] = Refer("mesh-value");
        }

        (schema["properties"], schema["patternProperties"], schema["additionalProperties"]) = (properties, patterns, false);
        return schema;
    }

    private sealed record Key(string Comment)
    {
        /// <summary>Null for a section.</summary>
        public string? Default { get; init; }

        public OrderedDictionary<string, Key> Children { get; init; } = [];

        /// <summary>Describes each key below a section in which the deployment chooses the names.</summary>
        public Key? Named { get; set; }
    }
}
