using System.Runtime.CompilerServices;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Mesh.Tests.Layers;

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

    /// <summary>The assemblies of this process, by name. Compilations that share a reference read its metadata only once.</summary>
    private static readonly Lazy<(string Name, PortableExecutableReference Reference)[]> Platform = new(LoadPlatform);

    public static string Repository => GetRepository();

    /// <summary>Lists the folders of the product's projects, relative to the repository.</summary>
    public static IEnumerable<string> ListProductProjects() => Directory.GetDirectories(Repository)
        .Concat(Directory.GetDirectories(Path.Combine(Repository, "libraries")))
        .Where(folder => Directory.EnumerateFiles(folder, "*.csproj").Any())
        .Select(folder => Path.GetRelativePath(Repository, folder).Replace('\\', '/'))
        .Except(["Mesh.Tests"]);

    /// <summary>Reads all sources of a project, by their path in it.</summary>
    /// <param name="project">The project's folder, relative to the repository.</param>
    public static Dictionary<string, string> Read(string project) => Directory
        .EnumerateFiles(Path.Combine(Repository, project), "*.cs", SearchOption.AllDirectories)
        .Select(path => (Name: Path.GetRelativePath(Path.Combine(Repository, project), path).Replace('\\', '/'), Path: path))
        .Where(file => file.Name.Split('/')[0] is not ("obj" or "bin" or "libraries")) // build output; see Mesh.Actors.csproj
        .ToDictionary(file => file.Name, file => File.ReadAllText(file.Path));

    /// <summary>Returns every use of one folder by another.</summary>
    /// <param name="assembly">The project's assembly name, to which other projects may expose their internals.</param>
    /// <param name="sources">The source texts, by path.</param>
    public static SourceUse[] FindAll(string assembly, IReadOnlyDictionary<string, string> sources) =>
        Find(assembly, Parse(sources), (_, _) => true);

    /// <summary>Returns the uses of types and extension methods between selected folders.</summary>
    /// <remarks>
    /// This is quick, because it binds only names that a selected folder declares. Code can reach any other member only through a type,
    /// and that type is named somewhere.
    /// </remarks>
    /// <param name="assembly">The project's assembly name.</param>
    /// <param name="sources">The source texts, by path.</param>
    /// <param name="isSelected">Takes the folder of a use and the folder of a declaration.</param>
    public static IEnumerable<SourceUse> FindByName(
        string assembly, IReadOnlyDictionary<string, string> sources, Func<string, string, bool> isSelected)
    {
        var trees = Parse(sources);
        var declarations = (
            from tree in trees
            from node in tree.GetRoot().DescendantNodes(node => node is not BaseMethodDeclarationSyntax)
            let name = GetDeclaredName(node)
            where name is not null
            select (Name: name, Folder: FolderOf(tree.FilePath))).ToLookup(declared => declared.Name, declared => declared.Folder);

        // An attribute is used without its suffix.
        return Find(assembly, trees, (folder, name) => declarations[name].Concat(declarations[name + "Attribute"]).Any(to => isSelected(folder, to)))
            .Where(use => isSelected(use.From, use.To));
    }

    public static string FolderOf(string file) => Path.GetDirectoryName(file)!.Replace('\\', '/');

    private static string? GetDeclaredName(SyntaxNode node) => node switch
    {
        BaseTypeDeclarationSyntax type => type.Identifier.ValueText,
        DelegateDeclarationSyntax type => type.Identifier.ValueText,
        MethodDeclarationSyntax method when method.Parent is ExtensionBlockDeclarationSyntax
            || method.ParameterList.Parameters.Any(parameter => parameter.Modifiers.Any(SyntaxKind.ThisKeyword)) => method.Identifier.ValueText,
        PropertyDeclarationSyntax { Parent: ExtensionBlockDeclarationSyntax } property => property.Identifier.ValueText,
        _ => null,
    };

    private static string GetRepository([CallerFilePath] string here = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(here)!, "../../.."));

    private static (string Name, PortableExecutableReference Reference)[] LoadPlatform() =>
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Select(path => (Path.GetFileNameWithoutExtension(path), MetadataReference.CreateFromFile(path))),
    ];

    private static SyntaxTree[] Parse(IReadOnlyDictionary<string, string> sources) =>
        [.. sources.Select(source => CSharpSyntaxTree.ParseText(source.Value, Options, source.Key))];

    private static SourceUse[] Find(string assembly, SyntaxTree[] trees, Func<string, string, bool> mustBind)
    {
        var compilation = CSharpCompilation.Create(
            assembly,
            [.. trees, CSharpSyntaxTree.ParseText(ImplicitUsings, Options, "usings.cs")],
            Platform.Value.Where(other => other.Name != assembly).Select(other => other.Reference),
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary, concurrentBuild: false));
        var uses = new List<SourceUse>();
        foreach (var tree in trees) // in parallel it would take all threads of the pool, and starve other tests
        {
            var model = compilation.GetSemanticModel(tree);
            var names = tree.GetRoot().DescendantNodes().OfType<SimpleNameSyntax>();
            foreach (var name in names.Where(name => mustBind(FolderOf(tree.FilePath), name.Identifier.ValueText)))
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
