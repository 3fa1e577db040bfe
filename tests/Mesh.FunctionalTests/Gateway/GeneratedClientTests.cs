using System.Diagnostics;
using System.Net;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Mesh.Tests.Support;
using Mesh.Tests.Support.People;
using Mesh.TypedServices;

namespace Mesh.FunctionalTests.Gateway;

/// <summary>The same calls, and the same mistakes, over HTTP, in C# and by a client that TypeScript's tools generate from the document.</summary>
public sealed class GeneratedClientTests(TypedGateway gateway) : IClassFixture<TypedGateway>
{
    private const string Key = "anna/1";

    [NeedsTypeScript]
    public async Task AllCallersGetTheSameResultsAndCodes()
    {
        var generated = await OfTypeScriptAsync();

        Assert.Equal(11, generated.Length);
        Assert.Equal(generated, await OfHttpAsync());
        Assert.Equal(generated, await OfCSharpAsync());
    }

    /// <summary>Returns what <c>client.ts</c> prints: the name of each call with its result, or with the code of its error.</summary>
    private async Task<string[]> OfTypeScriptAsync()
    {
        var address = gateway.Http.BaseAddress!.ToString().TrimEnd('/');
        await RunAsync("node_modules/.bin/openapi-typescript", $"{address}/openapi/v1.json", "--output", "obj/mesh.d.ts");
        await RunAsync("node_modules/.bin/tsc");
        return (await RunAsync("node", "obj/client.js", address, Key)).Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }

    private async Task<string[]> OfHttpAsync()
    {
        var put = await AskAsync("put", """{"item":{"sku":"tea","kind":"Hot"},"count":2}""");
        return
        [
            Line("put", put),
            Line("find", await AskAsync("find?skus=tea&skus=cup&limit=5")),
            Line("clear", await AskAsync("clear", "")),
            Line("first line", put!["lines"]![0]),
            Line("bad count", await AskAsync("put", """{"item":{"sku":"tea","kind":"Hot"},"count":0}""")),
            Line("no item", await AskAsync("put", """{"item":null}""")),
            Line("long key", await AskAsync("clear", "", new string('k', 1_025))),
            Line("no method", await AskAsync("burn", "")),
            Line("nobody", await AskAsync("find", service: "people")),
            Line("notes", await AskAsync("notes", service: "people")),
            Line("large number", (await AskAsync("save", """{"person":{"name":"Anna","number":"9007199254740993"}}""", service: "people"))!["number"]),
        ];
    }

    private async Task<string[]> OfCSharpAsync()
    {
        var (shelf, tea) = (gateway.Mesh.Get<TypedHttpTests.IShelf>(Key), new TypedHttpTests.Item("tea", TypedHttpTests.Kind.Hot));
        var people = gateway.Mesh.Get<IPeople>(Key);
        var put = await shelf.Put(tea, 2);
        return
        [
            Line("put", put),
            Line("find", await shelf.Find(["tea", "cup"], 5)),
            Line("clear", await CodeOf(shelf.Clear())),
            Line("first line", put.Lines[0]),
            Line("bad count", await CodeOf(shelf.Put(tea, 0))),
            Line("no item", await CodeOf(shelf.Put(null!))),
            Line("long key", await CodeOf(gateway.Mesh.Get<TypedHttpTests.IShelf>(new string('k', 1_025)).Clear())),
            Line("no method", await CodeOf(gateway.Mesh.Get<INextShelf>(Key).Burn())),
            Line("nobody", await people.Find()),
            Line("notes", await people.Notes()),
            Line("large number", $"{(await people.Save(new("Anna", Number: 9_007_199_254_740_993))).Number}"),
        ];
    }

    private static string Line(string name, object? result) =>
        new JsonObject { ["name"] = name, ["result"] = JsonSerializer.SerializeToNode(result, ContractJson.Options) }.ToJsonString(ContractJson.Options);

    /// <summary>Returns the result, or the code of the error: by GET without arguments in JSON.</summary>
    private async Task<JsonNode?> AskAsync(string method, string? arguments = null, string key = Key, string service = "shelf")
    {
        var path = $"v1/services/{service}/{Uri.EscapeDataString(key)}/{method}";
        using var body = new StringContent(arguments ?? "", Encoding.UTF8, "application/json");
        using var response = arguments is null ? await gateway.Http.GetAsync(path) : await gateway.Http.PostAsync(path, body);
        if (response.StatusCode == HttpStatusCode.NoContent)
        {
            return null;
        }

        var answer = JsonNode.Parse(await response.Content.ReadAsStringAsync());
        return response.IsSuccessStatusCode ? answer : answer!["code"];
    }

    private static async Task<string?> CodeOf(ValueTask call)
    {
        try
        {
            await call;
            return null;
        }
        catch (MeshException error)
        {
            return error.Code;
        }
    }

    private static async Task<string?> CodeOf<T>(ValueTask<T> call) => await CodeOf(new ValueTask(call.AsTask()));

    private static async Task<string> RunAsync(string program, params string[] arguments)
    {
        var isInstalled = program.Contains('/', StringComparison.Ordinal);
        var start = new ProcessStartInfo(isInstalled ? Path.Combine(NeedsTypeScriptAttribute.Folder, program) : program, arguments)
        {
            WorkingDirectory = NeedsTypeScriptAttribute.Folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var process = Process.Start(start)!;
        var (output, error) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        Assert.True(process.ExitCode == 0, $"{program}: {await output}{await error}");
        return await output;
    }

    /// <summary>The contract of a newer version.</summary>
    [MeshService("shelf")]
    internal interface INextShelf
    {
        ValueTask Burn();
    }
}

/// <summary>A test that is skipped where <c>.ci/support/tools</c> has installed no TypeScript.</summary>
internal sealed class NeedsTypeScriptAttribute : FactAttribute
{
    public NeedsTypeScriptAttribute()
    {
        Skip = Requires.GetSkipReason(Requires.Programs);
        if (!Directory.Exists(Path.Combine(Folder, "node_modules")))
        {
            Skip = "TypeScript is not installed: .ci/support/tools does that.";
        }
    }

    internal static string Folder { get; } = Path.Combine(FolderOfThisFile(), "TypeScript");

    private static string FolderOfThisFile([CallerFilePath] string path = "") => Path.GetDirectoryName(path)!;
}
