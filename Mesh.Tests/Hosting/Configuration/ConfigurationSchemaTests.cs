using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Json.Schema;
using Mesh.Configuration;
using Mesh.Hosting;
using Mesh.Primitives;
using Microsoft.Extensions.Configuration;

namespace Mesh.Tests.Hosting;

public sealed class ConfigurationSchemaTests
{
    private static readonly string Root = FindRoot();
    private static readonly string SchemaFile = Path.Combine(Root, "Mesh.Actors", "buildTransitive", "ConfigurationSchema.json");
    private static readonly string Generated = ConfigurationSchema.Generate(File.ReadAllText(Path.Combine(Root, "hocon", "reference.conf")));
    private static readonly JsonSchema Schema = JsonSchema.FromText(Generated);
    private static readonly EvaluationOptions Options = new(); // the library caches its analysis of a schema for each instance

    [Fact]
    public void PackagedSchema_ComparedWithTheReference_IsCurrent()
    {
        if (Environment.GetEnvironmentVariable("MESH_GOLDEN") == "write")
        {
            File.WriteAllText(SchemaFile, Generated);
        }

        Assert.True(File.ReadAllText(SchemaFile) == Generated, "The schema is outdated. Run this test with MESH_GOLDEN=write.");
        Assert.True(MetaSchemas.Draft7.Evaluate(JsonNode.Parse(Generated)).IsValid);
    }

    [Fact]
    public void Schema_EachFileOfTheRepositoryAndTheManual_IsAccepted()
    {
        var files = Find("appsettings*.json", "samples", "templates", "tests", "deploy").Select(File.ReadAllText).ToArray();
        var blocks = Find("*.md", "docs", "samples", "templates", "deploy").Append(Path.Combine(Root, "README.md"))
            .SelectMany(page => Regex.Matches(File.ReadAllText(page), "(?s)```json\n(.*?)```"))
            .Select(block => block.Groups[1].Value)
            .Where(json => Regex.IsMatch(json, "\"(Mesh|Petabridge)\": *{"))
            .ToArray();

        Assert.True(files.Length >= 4 && blocks.Length >= 4, $"Only {files.Length} files and {blocks.Length} examples were found.");
        Assert.All(files.Concat(blocks), json => Assert.True(IsAccepted(json)));
    }

    [Fact]
    public void Schema_EachKeyOfTheReference_IsAcceptedUnlessItIsMisspelled() => Assert.All(
        SettingsTree.Leaves(MeshConfig.Reference(static _ => null)).Where(setting => !setting.Value.IsSection),
        setting =>
        {
            var pascalCase = Regex.Replace(setting.Key, @"(?:^|(?<=\.)|-)(\w)", match => match.Groups[1].Value.ToUpperInvariant());

            Assert.Equal((true, true, false), (IsAccepted(Nest(setting.Key)), IsAccepted(Nest(pascalCase)), IsAccepted(Nest(setting.Key + "x"))));
        });

    [Theory]
    [InlineData("""{ "Mesh": { "services": { "cart": { "passivate-after": "5m", "type": "A, B" } } } }""", true)]
    [InlineData("""{ "Mesh": { "services": { "cart": { "pasivate-after": "5m" } } } }""", false)]
    [InlineData("""{ "Mesh": { "ServiceDefaults": { "QueueLimit": 5, "Hedge": true } } }""", true)]
    [InlineData("""{ "Mesh": { "service-default": { "hedge": true } } }""", false)]
    [InlineData("""{ "Mesh": { "node:zone": "east", "node": { "seeds": ["a:1"], "name": null } }, "Own": { "Any": 1 } }""", true)]
    [InlineData("""{ "Mesh": { "node": "east" } }""", false)]
    [InlineData("""{ "Mesh": { "node": { "zone": { "name": "east" } } } }""", false)]
    [InlineData("""{ "Mesh": { "upstreams": { "a": { "check": { "path": "/" }, "instances": { "b": { "metadata": { "c": 1 } } } } } } }""", true)]
    [InlineData("""{ "Mesh": { "upstreams": { "a": { "instances": { "b": { "adress": "http://b" } } } } } }""", false)]
    [InlineData("""{ "Mesh": { "access": { "tokens": { "ci": { "hash": "00" } } } } }""", false)]
    [InlineData("""{ "Petabridge": { "Cmd": { "Port": 0 } } }""", true)]
    public void Schema_KeysOfAFile_GetTheSameDecisionAsAtStartup(string json, bool isValid)
    {
        var configuration = new ConfigurationBuilder().AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(json))).Build();
        var errors = ConfigKeyChecker.Faults(new(HostConfiguration.Read(configuration, []), MeshConfig.Reference(static _ => null)));

        Assert.Equal((isValid, isValid), (IsAccepted(json), !errors.Any()));
    }

    private static bool IsAccepted(string json) =>
        Schema.Evaluate(JsonNode.Parse(json, documentOptions: new() { CommentHandling = JsonCommentHandling.Skip }), Options).IsValid;

    private static string Nest(string path) => path.Split('.').Reverse().Aggregate("\"1\"", (inner, name) => $"{{ \"{name}\": {inner} }}");

    private static IEnumerable<string> Find(string pattern, params string[] folders) => folders
        .SelectMany(folder => Directory.EnumerateFiles(Path.Combine(Root, folder), pattern, SearchOption.AllDirectories))
        .Where(path => !Path.GetRelativePath(Root, path).Split(Path.DirectorySeparatorChar).Intersect(["bin", "obj", "node_modules"]).Any());

    private static string FindRoot([CallerFilePath] string test = "") => Path.GetFullPath(Path.Combine(Path.GetDirectoryName(test)!, "..", "..", ".."));
}
