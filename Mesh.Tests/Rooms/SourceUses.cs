using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Mesh.Tests.Rooms;

/// <summary>A use of a type or member that is declared in another folder of the same project.</summary>
/// <param name="From">The folder of the use.</param>
/// <param name="To">The folder of the declaration.</param>
/// <param name="Where">The file, the line, and what is used, as text.</param>
internal sealed record SourceUse(string From, string To, string Where);

/// <summary>
/// Finds which folders of a project use each other by the compiler's symbols, because namespaces do not follow folders.
/// </summary>
internal static class SourceUses
{
    private const string ImplicitUsings = """
        global using System;
        global using System.Collections.Generic;
        global using System.IO;
        global using System.Linq;
        global using System.Net.Http;
        global using System.Threading;
        global using System.Threading.Tasks;
        """;

    private static readonly CSharpParseOptions Options = CSharpParseOptions.Default.WithDocumentationMode(DocumentationMode.None);

    /// <summary>Reads all sources of a project, by their path in it.</summary>
    public static Dictionary<string, string> Read(string project) => Directory
        .EnumerateFiles(project, "*.cs", SearchOption.AllDirectories)
        .Select(path => (Name: Path.GetRelativePath(project, path).Replace('\\', '/'), Path: path))
        .Where(file => file.Name.Split('/')[0] is not ("obj" or "bin" or "libraries")) // build output; see Mesh.Actors.csproj
        .ToDictionary(file => file.Name, file => File.ReadAllText(file.Path));

    /// <summary>Returns every use of one folder by another.</summary>
    /// <param name="assembly">The project's assembly name, to which other projects may expose their internals.</param>
    /// <param name="sources">The source texts, by path.</param>
    public static SourceUse[] Between(string assembly, IReadOnlyDictionary<string, string> sources)
    {
        var trees = sources.Select(source => CSharpSyntaxTree.ParseText(source.Value, Options, source.Key)).ToArray();
        var platform = ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator);
        var compilation = CSharpCompilation.Create(
            assembly,
            [.. trees, CSharpSyntaxTree.ParseText(ImplicitUsings, Options, "usings.cs")],
            platform.Where(path => Path.GetFileNameWithoutExtension(path) != assembly).Select(path => MetadataReference.CreateFromFile(path)),
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary, concurrentBuild: false));
        var uses = new List<SourceUse>();
        foreach (var tree in trees) // in parallel it would take all threads of the pool, and starve other tests
        {
            var model = compilation.GetSemanticModel(tree);
            foreach (var name in tree.GetRoot().DescendantNodes().OfType<SimpleNameSyntax>())
            {
                if (DeclaredIn(model.GetSymbolInfo(name)) is { } file && FolderOf(file) != FolderOf(tree.FilePath))
                {
                    var line = name.GetLocation().GetLineSpan().StartLinePosition.Line + 1;
                    uses.Add(new(FolderOf(tree.FilePath), FolderOf(file), $"{tree.FilePath}:{line} uses {name.Identifier} of {file}"));
                }
            }
        }
        return [.. uses.OrderBy(use => use.Where, StringComparer.Ordinal)];
    }

    private static string FolderOf(string file) => Path.GetDirectoryName(file)!.Replace('\\', '/');

    /// <summary>
    /// Returns the file that declares a symbol; null for namespaces, for locals, and for symbols that are declared elsewhere.
    /// </summary>
    private static string? DeclaredIn(SymbolInfo info)
    {
        var symbol = info.Symbol ?? info.CandidateSymbols.FirstOrDefault();
        return symbol is null or INamespaceSymbol or ILocalSymbol or IParameterSymbol or IRangeVariableSymbol or ITypeParameterSymbol
            ? null
            : ((symbol as IMethodSymbol)?.ReducedFrom ?? symbol).OriginalDefinition.DeclaringSyntaxReferences.FirstOrDefault()?.SyntaxTree.FilePath;
    }
}
