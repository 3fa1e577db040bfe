using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Mesh.Analyzers.Tests;

public sealed class AnalyzerTests
{
    private const string Cart = """[MeshService("cart")] public interface ICart { ValueTask Add(); } public sealed class Data { public int Count { get; set; } }""";

    private static readonly MetadataReference[] References =
        [.. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator).Select(path => MetadataReference.CreateFromFile(path))];

    [Theory]
    [InlineData("int _count;", "_count++;", "_count")]
    [InlineData("string? _cache;", "_cache ??= \"\";", "_cache")]
    [InlineData("int _a;", "(_a, var b) = (1, 2);", "_a")]
    [InlineData("int Count { get; set; }", "Count += 2;", "Count")]
    [InlineData("readonly List<int> _items = [];", "_items.Add(1);", "_items")]
    [InlineData("readonly Dictionary<int, int> _map = new();", "_map[1] = 2;", "_map")]
    public async Task AChangeToAFieldOfAServiceIsReported(string member, string statement, string name)
    {
        var found = await AnalyzeAsync($$"""{{Cart}} class Service(IState<Data> state) : ICart { {{member}} public async ValueTask Add() { {{statement}} } }""");

        Assert.Matches($"MESH101.*'{name}'.*IState<T>.*ILocal<T>", Assert.Single(found));
    }

    [Theory]
    [InlineData("", "state.Value.Count++; var local = new List<int>(); local.Add(1);")]
    [InlineData("static int _calls;", "_calls++;")]
    [InlineData("int Count { get => state.Value.Count; set => state.Value.Count = value; }", "Count++;")]
    [InlineData("readonly List<int> _shared = shared;", "_shared.Add(1);")]
    [InlineData("bool _isDisposed; public void Dispose() => _isDisposed = true;", "")]
    public async Task ChangesThatLastAreNotReported(string member, string statement) => Assert.Empty(await AnalyzeAsync(
        $$"""{{Cart}} class Service(IState<Data> state, List<int> shared) : ICart { {{member}} public async ValueTask Add() { {{statement}} } }"""));

    [Fact]
    public async Task AClassWithoutStateIsReportedOnlyIfItIsAddedAsAService()
    {
        const string Source = Cart + " class Service : ICart { int _calls; public async ValueTask Add() => _calls++; }";

        Assert.Empty(await AnalyzeAsync(Source));
        Assert.Single(await AnalyzeAsync(Source + " class Startup { void Add(MeshBuilder mesh) => mesh.AddService<ICart, Service>(); }"));
    }

    [Theory]
    [InlineData("Cart", "Task A();", "service name")]
    [InlineData("cart", "int A();", "must return Task")]
    [InlineData("cart", "int A { get; }", "Use a method")]
    [InlineData("cart", "Task A<T>();", "generic")]
    [InlineData("cart", "IAsyncEnumerable<int> A();", "[ReadOnly]")]
    [InlineData("cart", "Task A(ref int a);", "another process")]
    [InlineData("cart", "Task A(CancellationToken a, CancellationToken b);", "two cancellation tokens")]
    [InlineData("cart", "Task<(int, int)> A();", "tuple")]
    [InlineData("cart", "Task A(object a);", "concrete type")]
    [InlineData("cart", "Task A(IBad other);", "MeshRef<IBad>")]
    [InlineData("cart", "Task A(); Task AAsync(int a);", "[MeshMethod")]
    [InlineData("cart", "[On<Uri>, ReadOnly] Task A(Uri a);", "handles an event")]
    public async Task AnErrorInAContractIsReportedWithItsRemedy(string name, string members, string remedy)
    {
        var found = await AnalyzeAsync($$"""[MeshService("{{name}}")] public interface IBad { {{members}} }""");

        Assert.Matches($"MESH102.*{Regex.Escape(remedy)}", Assert.Single(found));
    }

    [Fact]
    public async Task AValidContractIsNotReported() => Assert.Empty(await AnalyzeAsync("""
        [MeshService("cart-2")]
        public interface IGood
        {
            const int Limit = 1;
            Task<int> Add(MeshRef<IGood> other, CancellationToken token);
            [MeshMethod("add-one")] ValueTask Add();
            [ReadOnly] IAsyncEnumerable<int> Items();
            static int Helper() => Limit;
        }
        """));

    private static Task<string[]> AnalyzeAsync(string source) => AnalyzeAsync(source, new ContractAnalyzer(), new LostFieldAnalyzer());

    internal static async Task<string[]> AnalyzeAsync(string source, params DiagnosticAnalyzer[] analyzers)
    {
        const string Usings = "using System; using System.Collections.Generic; using System.Threading; using System.Threading.Tasks; using Mesh;";
        var compilation = CSharpCompilation.Create(
            "Sample", [CSharpSyntaxTree.ParseText(Usings + source)], References, new(OutputKind.DynamicallyLinkedLibrary));
        Assert.DoesNotContain(compilation.GetDiagnostics(), diagnostic => diagnostic.Severity == DiagnosticSeverity.Error);
        var found = await compilation.WithAnalyzers([.. analyzers]).GetAnalyzerDiagnosticsAsync();
        return [.. found.Select(diagnostic => diagnostic.ToString())];
    }
}
